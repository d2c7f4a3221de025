# Needs FFmpeg 4.3 or later. trip/a.mov becomes trip/a-1080p.mp4; videos are never enlarged.
title: Convert video
about: Makes smaller videos that every player and browser shows
fields:
  videos:
    { default: '(?i)**/*.{mov,mp4,m4v,mkv,avi,webm,mts,m2ts,mpg,mpeg,3gp,wmv}', about: 'Which videos, by a pattern' }
  height:
    about: Size
    default: 1080
    choices: { 480: Small (480p), 720: HD (720p), 1080: Full HD (1080p), 2160: 4K (2160p) }
  quality:
    about: Quality
    default: 22
    choices: { 18: Best, 22: Good, 28: Smallest file }
  codec:
    about: Format
    default: h264
    choices: { h264: H.264 (plays everywhere), hevc: HEVC (smaller), av1: AV1 (smallest; needs a recent player) }
# ./ keeps FFmpeg from interpreting - and : in names. H.264 needs an even width and height.
# The size is that of the shorter side. Phones vary their frame rate, so each frame keeps its time.
# With skein_fit and verify, the worker maps the tracks that MP4 can hold, names the others, and chooses the encoder's options.
command: >-
  ffmpeg -nostdin -hide_banner -i ./{file} -metadata skein_fit=
  -map '0:V:0?' -map '0:a?' -map '0:s?' -map_metadata 0 -max_muxing_queue_size 99999
  -vf 'bwdif=mode=send_frame:deint=interlaced,scale=if(lt(iw\,ih)\,min(iw\,{height})\,iw):if(lt(iw\,ih)\,ih\,min(ih\,{height})):force_original_aspect_ratio=decrease:force_divisible_by=2,{tonemap}'
  -fps_mode passthrough -enc_time_base:v 1/90000
  -c:v {codec} -crf {quality} -pix_fmt yuv420p -c:a aac -c:s mov_text -movflags +faststart ./{unique}-{height}p.mp4
uses: ffmpeg[{codec},aac]
each-file: '{videos}'
split: auto # a few long videos are cut into pieces, so that all machines help
exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
skip-results: '*-[0-9]*[0-9]p.mp4'
list-skipped: true
output: '{unique}-{height}p.mp4'
verify: true
expect-smaller: true
race: true
