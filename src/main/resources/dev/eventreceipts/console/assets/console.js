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
    input.value = new Date(at - at.getTimezoneOffset() * 60000).toISOString().slice(0, input.step ? 19 : 16);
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

// If a request finds the session expired, this tab saves the page's form fields and restores them after the login.
const isLogin = document.body.classList.contains('login');
const fields = () => [...document.querySelectorAll('main :is(input, textarea, select):not([type=hidden], .filter *)')];
const isChoice = field => field.type === 'radio' || field.type === 'checkbox';
const keyOf = field => [field.form.getAttribute('action'), field.name, isChoice(field) && field.value].join();
const propertyOf = field => isChoice(field) ? 'checked' : 'value';

function saveForm() {
  sessionStorage.eventReceiptsForm = JSON.stringify({
    page: location.pathname + location.search,
    values: Object.fromEntries(fields().map(field => [keyOf(field), field[propertyOf(field)]])),
  });
}

function restoreForm(saved) {
  if (isLogin) {
    sessionStorage.eventReceiptsForm = JSON.stringify({ ...saved, expired: true });
    return;
  }
  delete sessionStorage.eventReceiptsForm;
  if (!saved.expired) return;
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
  document.querySelector('main').insertAdjacentHTML('afterbegin',
    '<p class="banner expired" role="status">Your session had expired, so nothing was changed. What you entered is still here.</p>');
}

document.addEventListener('submit', event => {
  if (!isLogin && event.target.matches('main [method=post]')) saveForm();
});
document.addEventListener('htmx:beforeOnLoad', event => {
  // The application's own login answers with its form, which must not become a part of the page.
  if (!new URL(event.detail.xhr.responseURL).pathname.includes('/console')) {
    event.preventDefault();
    location.reload();
  }
  if (event.detail.xhr.getResponseHeader('HX-Refresh') && fields().length) saveForm();
});
if (sessionStorage.eventReceiptsForm) restoreForm(JSON.parse(sessionStorage.eventReceiptsForm));
