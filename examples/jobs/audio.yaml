# Needs FFmpeg. trip/a.mov becomes trip/a.mp3.
title: Extract audio
about: Saves the sound of videos as audio files
fields:
  videos:
    { default: '(?i)**/*.{mov,mp4,m4v,mkv,avi,webm,mts,m2ts,mpg,mpeg,3gp,wmv}', about: 'Which videos, by a pattern' }
  format:
    about: Format
    default: mp3
    choices: { mp3: MP3 (plays everywhere), m4a: AAC (smaller), flac: FLAC (lossless) }
command: ffmpeg -nostdin -hide_banner -i ./{file} -vn -b:a 192k ./{unique}.{format}
uses: ffmpeg[{format}]
each-file: '{videos}'
exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
list-skipped: true
output: '{unique}.{format}'
verify: true
race: true
