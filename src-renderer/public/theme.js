// Runs before the first paint. A separate file, because the Content Security Policy forbids inline scripts.
(function applyStoredTheme() {
  let stored = null;
  try {
    stored = window.localStorage.getItem('skein.theme');
  } catch {
    // Storage may be disabled; the system theme then applies.
    stored = null;
  }
  if (stored === 'light' || stored === 'dark') document.documentElement.dataset.theme = stored;
})();
