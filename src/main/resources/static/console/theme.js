// This script runs before the first paint, so that the page does not flash in the wrong theme.
try {
  const chosen = localStorage.getItem('flomd-theme');
  if (chosen === 'light' || chosen === 'dark') document.documentElement.dataset.theme = chosen;
} catch {
  // The browser may block storage, in which case the system theme is used.
}
