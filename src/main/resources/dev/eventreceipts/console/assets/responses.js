// What a response to a form or a refresh means, and the banner that says so.

export function createBanner(style, role, text) {
  return Object.assign(document.createElement('p'), { className: 'banner ' + style, role, textContent: text });
}

// Returns null unless the text is a page of the console. A proxy may answer with a page of its own.
export function parsePage(html) {
  const page = new DOMParser().parseFromString(html, 'text/html');
  return page.querySelector('script[src*="/console/assets/"]') && page;
}

// Whether the request was refused for its CSRF token, or was led to the console's login or to that of the application.
export function hasSessionEnded(url, refreshHeader) {
  const path = new URL(url).pathname;
  return refreshHeader !== null || !path.includes('/console') || path.endsWith('/console/login');
}

export const isTooLong = status => [413, 414, 431].includes(status);

// The heading of an error page is its message.
export function describeFailure(status, page) {
  if (page) return page.querySelector('h1').textContent;
  if (isTooLong(status)) return 'The text is too long. Shorten it.';
  return status ? `The answer had status ${status}, and was not a page of the console.` : 'The receiver does not answer.';
}
