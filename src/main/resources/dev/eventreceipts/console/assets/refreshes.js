// While a part of the page cannot be loaded, a banner says so, and the part is requested again.

import { createBanner, describeFailure, hasSessionEnded, parsePage } from './responses.js';
import { isEdited, reloadWithValues } from './sessions.js';
import { clockOf } from './times.js';

const RETRY_MILLIS = 5000;
const retries = new Map(); // the timer of each part that has failed
let failingSince;

function reportRefresh(part, failure) {
  clearTimeout(retries.get(part));
  retries.delete(part);
  if (failure) {
    failingSince ??= new Date();
    retries.set(part, setTimeout(() => retry(part), RETRY_MILLIS));
    const text = `Refreshing has failed since ${clockOf(failingSince)}, so this page may be out of date. ${failure}`;
    const banner = document.querySelector('.stale');
    if (!banner) document.querySelector('main').before(createBanner('bad stale', 'alert', text));
    else if (banner.textContent !== text) banner.textContent = text; // A screen reader announces each change.
  } else if (!retries.size) {
    failingSince = undefined;
    document.querySelector('.stale')?.remove();
  }
}

function retry(part) {
  if (!part.isConnected) reportRefresh(part, null);
  else htmx.ajax('GET', part.getAttribute('hx-get'), { source: part }).catch(() => {}); // The listeners below report it.
}

document.addEventListener('htmx:beforeOnLoad', event => {
  const { status, responseURL, responseText } = event.detail.xhr;
  if (hasSessionEnded(responseURL, event.detail.xhr.getResponseHeader('HX-Refresh'))) {
    event.preventDefault();
    reloadWithValues();
    return;
  }
  const page = parsePage(responseText);
  const failure = status === 200 && page ? null : describeFailure(status, page);
  if (failure) event.preventDefault();
  reportRefresh(event.target, failure);
});
for (const name of ['htmx:sendError', 'htmx:timeout']) {
  document.addEventListener(name, event => reportRefresh(event.target, describeFailure()));
}

export function stopRefreshes() {
  document.querySelectorAll('.htmx-request').forEach(part => htmx.trigger(part, 'htmx:abort'));
  [...retries.keys()].forEach(part => reportRefresh(part, null));
}

// A part with data-keeps-forms is not replaced while the operator uses one of its forms.
const isInUse = form => form.contains(document.activeElement) || [...form.querySelectorAll('input')].some(isEdited);

for (const name of ['htmx:beforeSwap', 'htmx:oobBeforeSwap']) {
  document.addEventListener(name, ({ detail }) => {
    if (detail.target.matches('[data-keeps-forms]') && [...detail.target.querySelectorAll('form')].some(isInUse)) detail.shouldSwap = false;
  });
}

// After a refresh, htmx restores the focus only to an element with an id. Others are recognized by what they lead to.
const purposeOf = control => [control.getAttribute('href'), control.form?.getAttribute('action'), control.name, control.value].join();
const findAlike = control => [...document.querySelectorAll(control.localName)].filter(each => purposeOf(each) === purposeOf(control));
let focused;

document.addEventListener('htmx:beforeSwap', () => {
  const control = document.activeElement;
  focused = { control, index: findAlike(control).indexOf(control) };
});
document.addEventListener('htmx:afterSwap', () => {
  if (document.activeElement === document.body) findAlike(focused.control)[focused.index]?.focus({ preventScroll: true });
});
