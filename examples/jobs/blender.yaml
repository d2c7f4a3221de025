# Needs Blender. Textures must be packed into the file (File, External Data, Pack Resources).
title: Render a Blender file
about: Renders the frames of a scene with the settings saved in it
fields:
  scenes: { default: '(?i)**/*.blend', about: 'Which scenes, by a pattern' }
  format:
    about: Format
    default: PNG
    choices: { PNG: PNG, JPEG: JPEG, OPEN_EXR: OpenEXR }
command: blender -b ./{file} -o //{stem}-frames/ -F {format} -x 1 -a
each-file: '{scenes}'
