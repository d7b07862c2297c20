// This script sends the forms, and leaves the page only if they succeed, so a mistake keeps all entered values.

import { withdrawAction } from './controls.js';
import { showPage } from './history.js';
import { createBanner, describeFailure, hasSessionEnded, isTooLong, parsePage } from './responses.js';
import { isLogin, leavePage, reloadWithValues } from './sessions.js';
import { inFull } from './times.js';

// The slowest form is the preview of an erasure, whose longest searches stop after ten seconds each.
const FORM_TIMEOUT_MILLIS = 60000;
const TOKEN_TIMEOUT_MILLIS = 5000;

let mistake; // the banner about the last form that has failed, and the action of that form

// A page sends one form at a time. The buttons stay enabled, because a disabled one loses its value and the focus.
document.addEventListener('submit', event => {
  event.preventDefault();
  if (document.body.ariaBusy) return;
  document.body.ariaBusy = 'true';
  // Signing in and out may lead to an identity provider, to which only the browser itself can follow.
  if (isLogin || event.target.closest('footer')) submitWithCurrentToken(event.target);
  else send(event.target, event.submitter);
});

// leaves empty filters out of the URL
document.addEventListener('formdata', event => {
  for (const [name, value] of [...event.formData]) {
    if (value === '' && event.target.method === 'get') event.formData.delete(name);
  }
});

// After a fast response, the second click of a double click would press whatever the next page has in that place.
document.addEventListener('click', event => {
  if (event.detail > 1 && event.target.closest('button')?.type === 'submit') event.preventDefault();
});

function endSending() {
  document.body.ariaBusy = null;
}

window.navigation?.addEventListener('navigateerror', endSending); // The reader has stopped the browser.

// The browser would show a refusal as a page, so the token is renewed first. Only this origin can read the login page.
async function submitWithCurrentToken(form) {
  try {
    const response = await fetch(new URL('login', form.action), { signal: AbortSignal.timeout(TOKEN_TIMEOUT_MILLIS) });
    form.elements._csrf.value = parsePage(await response.text()).querySelector('[name=_csrf]').value;
  } catch {
    // The form's own token is usually still valid.
  }
  form.submit();
}

async function send(form, button) {
  const isPost = form.method === 'post';
  const url = new URL(button?.getAttribute('formaction') ?? form.action, location.href);
  const values = new URLSearchParams(new FormData(form, button));
  if (!isPost) url.search = values;
  mistake?.banner.remove();
  mistake = undefined;
  let response, page;
  try {
    response = await fetch(url, {
      method: form.method,
      body: isPost ? values : null,
      headers: { Accept: 'text/html' },
      signal: AbortSignal.timeout(FORM_TIMEOUT_MILLIS),
    });
    page = parsePage(await response.text());
  } catch {
    response = undefined;
  }
  if (response && hasSessionEnded(response.url, response.headers.get('HX-Refresh'))) {
    reloadWithValues();
    return;
  }
  endSending();
  if (page && (response.ok || response.redirected)) {
    // The result of a POST has no address that could be loaded again, so it keeps that of its form.
    const isResult = isPost && !response.redirected;
    leavePage(isResult);
    showPage(page, isResult ? location.href : response.url);
  } else {
    const isInDoubt = isPost && !page && !isTooLong(response?.status);
    const doubt = isInDoubt ? ' The form may have arrived all the same, so check that before you send it again.' : '';
    withdrawAction(form);
    showMistake(form, describeFailure(response?.status, page) + doubt);
  }
}

// A message names a parameter as its first word, or in parentheses. The reader knows it by the label of its field.
function showMistake(form, message) {
  let invalid;
  const text = message.replace(/^\w+|(?<=\([^()]*)\w+(?=[^()]*\))/g, name => {
    const field = form.elements.namedItem(name);
    const label = field?.labels?.[0]?.firstChild.textContent ?? field?.ariaLabel;
    if (!label) return name;
    invalid ??= field;
    return `“${label.split(',')[0].trim()}”`;
  }).replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, time => inFull(new Date(time)));
  mistake = { banner: createBanner('bad mistake', 'alert', text), action: form.closest('header') ? null : form.getAttribute('action') };
  if (!placeMistake(form)) document.querySelector('main').prepend(mistake.banner);
  invalid?.closest('details')?.setAttribute('open', '');
  invalid?.focus();
  mistake.banner.scrollIntoView({ block: 'nearest' });
}

// A refresh may have replaced the form with an equal one. Returns that form, or nothing if it has gone.
function placeMistake(sent) {
  const forms = [...document.querySelectorAll('main form')];
  const form = forms.find(each => each === sent) ?? forms.find(each => each.getAttribute('action') === mistake.action);
  form?.append(mistake.banner);
  return form;
}

document.addEventListener('htmx:afterSwap', () => {
  if (mistake && !mistake.banner.isConnected) placeMistake();
});

// The back/forward cache restores a page as it was left. A filter must show the values by which its list was read.
addEventListener('pageshow', event => {
  if (!event.persisted) return;
  endSending();
  document.querySelectorAll('form[method=get]').forEach(form => form.reset());
});
