/** About as many rows as are visible below a page's head. */
const rowsPerStep = 10;

/**
 * How many of a table's `total` rows to render now. The visible ones come first and the others follow in small steps, so
 * that a click is painted at once. Call it while a component initialises.
 */
export function rowBudget(total: () => number): { readonly count: number } {
  const budget = $state({ count: rowsPerStep });
  const isComplete = $derived(budget.count >= total());
  $effect(() => {
    if (isComplete) return;
    const timer = setInterval(() => (budget.count += rowsPerStep), 100);
    return () => clearInterval(timer);
  });
  return budget;
}
