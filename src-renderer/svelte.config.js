import { vitePreprocess } from '@sveltejs/vite-plugin-svelte';

/** The library's wrappers carry their style in an attribute, which the content policy of the pages refuses. */
const styleOfWrappers = {
  name: 'style-of-wrappers',
  markup: ({ content, filename }) =>
    filename?.includes('bits-ui') === true
      ? { code: content.replaceAll('style="display: contents;"', 'class="unboxed"') }
      : undefined,
};

// Svelte stays at 5.57: from 5.65 on, it warns about syntax that most of our components use, and warnings fail the check.
export default {
  preprocess: [styleOfWrappers, vitePreprocess()],
  compilerOptions: { runes: true },
};
