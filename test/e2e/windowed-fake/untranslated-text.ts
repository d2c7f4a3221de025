import type { Page } from 'playwright-core';

/** Words that are in most English sentences, and in no German one. */
const englishWords =
  /\b(the|and|of|to|is|are|not|for|with|by|from|has|have|it|its|were|this|that|or|yes|you|your|which|when|while|until|after|before|machines?|jobs?|tasks?|locks?|slots?|waiting|running|failed|succeeded|done|here|there|one|other|more|than|some|what|who|why|how|only|free|held|never|next|open|left|ago)\b/i;

/** User input and programs' output in the demo data, which is not translated. */
const userInput = new Set([
  'Unit tests on every system',
  'Back up the pictures',
  'Small copies of a reel, to edit with',
  'ask at the desk',
  'Two coffees and a tea for the meeting room, please',
  'it hangs',
  'Could not write frame 9,211',
  'warm-3/a portrait whose name is longer than any phone is wide, by far.csv',
]);

/** Returns the texts on the page that are still English, including tooltips and screen reader labels. */
export async function findUntranslatedText(page: Page): Promise<readonly string[]> {
  const texts = await page.evaluate(() => {
    const read: string[] = [];
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT, (node) =>
      node instanceof Element && node.matches('code, kbd, pre, script, noscript, .mono')
        ? NodeFilter.FILTER_REJECT
        : NodeFilter.FILTER_ACCEPT,
    );
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      if (node instanceof Text) read.push(node.data);
      if (node instanceof Element)
        for (const name of ['title', 'aria-label', 'placeholder', 'alt']) read.push(node.getAttribute(name) ?? '');
    }
    return read.map((text) => text.replace(/\s+/g, ' ').trim());
  });
  return [...new Set(texts)].filter((text) => {
    const own = [...userInput].reduce((rest, name) => rest.replace(name, ''), text);
    // Ignore literal tokens such as “state:failed” and “on-call”.
    return englishWords.test(own.replaceAll(/\S*[:-]\w\S*/g, ''));
  });
}
