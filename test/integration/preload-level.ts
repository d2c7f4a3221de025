/** Preloaded into a node process to make it report the feature level in `SUPPORTED_LEVEL`. */
import { rewriteSources } from '../simulator/mutants/rewrite-sources.ts';

rewriteSources([
  {
    file: 'src-main/core/levels/feature-levels.ts',
    original: 'supportedLevel = 41;',
    mutated: `supportedLevel = ${process.env['SUPPORTED_LEVEL']};`,
  },
]);
