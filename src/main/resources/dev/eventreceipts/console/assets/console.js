// Progressive enhancement: all pages also work without this script.

const today = new Date().toDateString();

const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
const dayOf = at => at.toLocaleDateString([], { day: 'numeric', month: 'short' });
const clockOf = at => at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const inFull = at => dayOf(at) + ', ' + clockOf(at);

// The server writes all times in UTC. This script shows all of them in the time zone of the reader, and names it.
function showTime(time) {
  const at = new Date(time.dateTime);
  if (isNaN(at)) return;
  const minute = clockOf(at).slice(0, 5);
  time.title = `${at.getFullYear()}, ${inFull(at)} (${zone})`;
  time.textContent = 'ago' in time.dataset ? ago(at) : 'minute' in time.dataset ? minute
    : at.toDateString() === today ? clockOf(at) : dayOf(at) + ', ' + minute;
}

function showTimesInText(element) {
  element.textContent = element.textContent.replace(/(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC/g,
    (text, day, clock) => inFull(new Date(`${day}T${clock}Z`)));
}

function ago(at) {
  const seconds = Math.max(0, Math.round((Date.now() - at) / 1000));
  if (seconds < 60) return seconds + ' s ago';
  if (seconds < 3600) return Math.round(seconds / 60) + ' min ago';
  return seconds < 86400 ? Math.round(seconds / 3600) + ' h ago' : Math.round(seconds / 86400) + ' d ago';
}

function prepare(root) {
  root.querySelectorAll('time[datetime]').forEach(showTime);
  root.querySelectorAll('[data-times]').forEach(showTimesInText);
  root.querySelectorAll('[data-zone]').forEach(name => { name.textContent = zone; });
  root.querySelectorAll('button[data-copy], button[data-unfold], .filter').forEach(control => { control.hidden = false; });
  root.querySelectorAll('input[data-value]').forEach(input => { // in the time zone of the reader
    const at = new Date(input.dataset.value);
    input.defaultValue = new Date(at - at.getTimezoneOffset() * 60000).toISOString().slice(0, input.step ? 19 : 16);
  });
  root.querySelectorAll('.timeline li + li time').forEach(time => { // hides a time that equals the previous one
    const before = time.closest('li').previousElementSibling.querySelector('time');
    time.classList.toggle('same', before.title === time.title);
  });
}

// shows only the rows that contain the text, folded ones too
function filterRows(input) {
  const scope = input.closest('[data-filtered]');
  const text = input.value.trim().toLowerCase();
  scope.querySelectorAll('[data-row]').forEach(row => { row.hidden = !row.textContent.toLowerCase().includes(text); });
  scope.querySelectorAll('details.more').forEach(more => { more.open = text !== ''; });
}

// "Select all" selects the rows, and ends as soon as one of them is deselected
function selectMessages(box) {
  const all = box.form.querySelector('.select-all input');
  if (box === all) box.form.querySelectorAll('[name=message]').forEach(row => { row.checked = all.checked; });
  else if (all && !box.checked) all.checked = false;
}

document.addEventListener('input', event => {
  if (event.target.matches('.select-all input, [name=message]')) selectMessages(event.target);
  if (event.target.closest('.filter')) filterRows(event.target);
});

document.addEventListener('htmx:load', event => prepare(event.target)); // the page, and each part that htmx replaces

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

document.addEventListener('click', async event => {
  const button = event.target.closest('button[data-copy]');
  if (!button) return;
  await navigator.clipboard.writeText(button.closest('section').querySelector('pre').textContent);
  button.textContent = 'Copied';
});

document.addEventListener('click', event => {
  const section = event.target.closest('button[data-unfold]')?.closest('section');
  section?.querySelectorAll('details').forEach(details => { details.open = true; });
});

// when the search reaches an event that an index has found ahead of it, the event is listed only once
document.addEventListener('htmx:load', event => {
  const link = event.target.matches('#events > tbody') && event.target.querySelector('.row');
  if (link) document.querySelector(`#ahead ~ tbody:has([href="${link.getAttribute('href')}"])`)?.remove();
});

// sends times in UTC, and leaves empty filters out of the URL
document.addEventListener('formdata', event => {
  for (const [name, value] of [...event.formData]) {
    const isTime = event.target.elements[name]?.type === 'datetime-local';
    if (value !== '' && isTime) event.formData.set(name, new Date(value).toISOString());
    if (value === '' && event.target.method === 'get') event.formData.delete(name);
  }
});

function createBanner(style, role, text) {
  return Object.assign(document.createElement('p'), { className: 'banner ' + style, role, textContent: text });
}

// Responses

// Returns null unless the text is a page of the console. A proxy may answer with a page of its own.
function parsePage(html) {
  const page = new DOMParser().parseFromString(html, 'text/html');
  return page.querySelector('script[src*="/console/assets/"]') && page;
}

// whether a request was redirected to the console's login, or to that of the application
function isLoginUrl(url) {
  const path = new URL(url).pathname;
  return !path.includes('/console') || path.endsWith('/console/login');
}

// The heading of an error page is its message.
function describeFailure(status, page) {
  if (page) return page.querySelector('h1').textContent;
  return status ? `The answer had status ${status}, and was not a page of the console.` : 'The receiver does not answer.';
}

// Refreshes. While a part of the page cannot be loaded, a banner says so, and the part is requested again.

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
  if (event.detail.xhr.getResponseHeader('HX-Refresh') || isLoginUrl(responseURL)) {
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

// Forms. This script sends them, and leaves the page only if they succeed, so a mistake keeps all entered values.

const isLogin = document.body.classList.contains('login');
const fields = () => [...document.querySelectorAll('main :is(input, textarea, select):not([type=hidden], .filter *)')];
const isChoice = field => field.type === 'radio' || field.type === 'checkbox';
const keyOf = field => [field.form.getAttribute('action'), field.name, isChoice(field) && field.value].join();
const propertyOf = field => isChoice(field) ? 'checked' : 'value';
const readValues = () => Object.fromEntries(fields().map(field => [keyOf(field), field[propertyOf(field)]]));

let mistake; // the banner about the last form that has failed, and the action of that form
let valuesBeforeResult; // if the page is the result of a POST, such as a preview: the values of the page before it

// A page sends one form at a time. The buttons stay enabled, because a disabled one loses its value and the focus.
document.addEventListener('submit', event => {
  if (document.body.ariaBusy) {
    event.preventDefault();
    return;
  }
  document.body.ariaBusy = 'true';
  // Signing in and out may lead to an identity provider, to which only the browser itself can follow.
  if (isLogin || event.target.closest('footer')) return;
  event.preventDefault();
  send(event.target, event.submitter);
});

// After a fast response, the second click of a double click would press whatever the next page has in that place.
document.addEventListener('click', event => {
  if (event.detail > 1 && event.target.closest('button')?.type === 'submit') event.preventDefault();
});

function endSending() {
  document.body.ariaBusy = null;
}

window.navigation?.addEventListener('navigateerror', endSending); // The reader has stopped the browser.

async function send(form, button) {
  const isPost = form.method === 'post';
  const url = new URL(button?.getAttribute('formaction') ?? form.action, location.href);
  const values = new URLSearchParams(new FormData(form, button));
  if (!isPost) url.search = values;
  mistake?.banner.remove();
  mistake = undefined;
  let response, page;
  try {
    response = await fetch(url, { method: form.method, body: isPost ? values : null, headers: { Accept: 'text/html' } });
    page = parsePage(await response.text());
  } catch {
    response = undefined;
  }
  if (response?.redirected && isLoginUrl(response.url)) {
    reloadWithValues();
    return;
  }
  endSending();
  if (page && (response.ok || response.redirected)) {
    // The result of a POST has no address that could be loaded again, so it keeps that of its form.
    const isResult = isPost && !response.redirected;
    valuesBeforeResult = isResult ? { ...valuesBeforeResult, ...readValues() } : undefined;
    showPage(page, isResult ? location.href : response.url);
  } else {
    const doubt = isPost && !page ? ' The form may have arrived all the same, so check that before you send it again.' : '';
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

// History. Each entry is marked with the page that it shows, so that Back and Forward load that page again.

let pageMark = history.state?.pageMark ?? Math.random();
history.replaceState({ pageMark }, '');

function showPage(page, url) {
  // A late response would otherwise change the new page.
  document.querySelectorAll('.htmx-request').forEach(part => htmx.trigger(part, 'htmx:abort'));
  [...retries.keys()].forEach(part => reportRefresh(part, null));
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

// The back/forward cache restores a page as it was left. A filter must show the values by which its list was read.
addEventListener('pageshow', event => {
  if (!event.persisted) return;
  endSending();
  document.querySelectorAll('form[method=get]').forEach(form => form.reset());
});

// Sessions. If one has expired, a reload leads to the login. This tab restores the page's values afterwards.

function reloadWithValues() {
  if (fields().length || valuesBeforeResult || document.body.ariaBusy) {
    sessionStorage.eventReceiptsForm = JSON.stringify({
      page: location.pathname + location.search,
      values: { ...valuesBeforeResult, ...readValues() },
      wasResult: valuesBeforeResult !== undefined,
    });
  }
  location.reload();
}

function restoreValues(saved) {
  delete sessionStorage.eventReceiptsForm;
  if (saved.page !== location.pathname + location.search && !saved.returned) {
    sessionStorage.eventReceiptsForm = JSON.stringify({ ...saved, returned: true });
    location.replace(saved.page);
    return;
  }
  for (const field of fields()) {
    const value = saved.values[keyOf(field)];
    if (value === undefined || value === field[propertyOf(field)]) continue;
    field[propertyOf(field)] = value;
    field.closest('details')?.setAttribute('open', '');
  }
  const advice = saved.wasResult ? 'Start again with this form.' : 'What you entered is still here.';
  document.querySelector('main').prepend(createBanner('expired', 'status', `Your session had expired, so nothing was changed. ${advice}`));
}

if (!isLogin && sessionStorage.eventReceiptsForm) restoreValues(JSON.parse(sessionStorage.eventReceiptsForm));
