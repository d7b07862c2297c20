// Each entry of the history is marked with the page that it shows, so that Back and Forward load that page again.

import { prepare } from './controls.js';
import { stopRefreshes } from './refreshes.js';

let pageMark = history.state?.pageMark ?? Math.random();
history.replaceState({ pageMark }, '');

export function showPage(page, url) {
  stopRefreshes(); // A late response would otherwise change the new page.
  pageMark = Math.random();
  history.pushState({ pageMark }, '', url);
  document.title = page.title;
  document.body.replaceChildren(...page.body.childNodes);
  prepare(document.body);
  htmx.process(document.body);
  scrollTo(0, 0);
  document.querySelector('main').focus({ preventScroll: true });
}

addEventListener('popstate', event => {
  if (!event.state) history.replaceState({ pageMark }, ''); // A link has jumped within this page.
  else if (event.state.pageMark !== pageMark) location.reload();
});
