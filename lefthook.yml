# Optional pre-commit hooks that format and lint staged files. Enable with `npx lefthook install` (lefthook is not a
# dependency).
pre-commit:
  parallel: false
  commands:
    format:
      glob: '*.{ts,mjs,js,svelte,json,md,yml,css,html}'
      run: npx prettier --write --log-level warn {staged_files}
      stage_fixed: true
    lint:
      glob: '*.{ts,svelte}'
      run: npx eslint --max-warnings 0 {staged_files}
