title: Run on every machine
about: Runs a script on every machine, also on those that are away, when they are back
fields:
  script: { about: Its file }
command: sh {script}
each-machine: true
input: '{script}'
