# Needs OpenAI's Whisper and FFmpeg. Each machine downloads the model on first use; the recordings stay in the swarm.
title: Transcribe
about: Writes down what is said in recordings and videos
fields:
  recordings:
    default: '(?i)**/*.{mp3,m4a,wav,flac,ogg,opus,aac,mov,mp4,m4v,mkv,webm,avi,mts,m2ts,mpg,mpeg,3gp,amr}'
    about: Which recordings, by a pattern
  format:
    about: Result
    default: txt
    choices: { txt: Text, srt: Subtitles }
  model:
    about: Accuracy
    default: base
    choices: { base: Quick, small: Good, turbo: Best (needs 6 GB of memory) }
command: whisper ./{file} --model {model} --output_format {format} --output_dir ./{dir}
needs: ffmpeg
uses: whisper
each-file: '{recordings}'
exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
list-skipped: true
output: '{unique}.{format}'
verify: true
race: true
