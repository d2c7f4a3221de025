# Needs Blender. film/shot.blend becomes film/shot-frames/0001.png and so on.
title: Render a Blender file
about: Renders the frames of a scene with the settings saved in it
fields:
  scenes: { default: '(?i)**/*.blend', about: 'Which scenes, by a pattern' }
  format:
    about: Format
    default: PNG
    window-default: scene
    choices: { scene: As set in the scene, PNG: PNG, JPEG: JPEG, OPEN_EXR: OpenEXR }
# With blender[project], Skein sends these scripts and the files of each scene, and fills in {frames} and {_project}.
command: >-
  blender -b --python-exit-code 1 --python .skein-blender/load.py -F {format}
  --python .skein-blender/render.py -- ./{file} {frames} {_project}
uses: blender[project]
each-file: '{scenes}'
exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
output: '*'
race: true
