// Handlers on the providers' own packages accept what forward-to sends, also after an outage.
// usage: npm install && node forward.test.mjs java -jar <the executable jar>
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createNodeMiddleware, Webhooks } from '@octokit/webhooks';
import '@shopify/shopify-api/adapters/node';
import { LogSeverity, shopifyApi } from '@shopify/shopify-api';
import bolt from '@slack/bolt';
import Stripe from 'stripe';

const SECRET = 'whsec_made-up-secret';
const TOLERANCE_SECONDS = 300; // of Stripe's and Slack's packages; GitHub and Shopify sign no time

// The team's service, which knows nothing of the receiver. Each handler notes the text of the event that it has accepted.

const handled = [];

let stripeSecret = SECRET;
const stripe = new Stripe('sk_test_unused');
async function handleStripe(request, response) {
  const event = stripe.webhooks.constructEvent(await buffer(request), request.headers['stripe-signature'], stripeSecret);
  handled.push(event.data.object.description);
  response.end();
}

const github = new Webhooks({ secret: SECRET });
github.on('issues.opened', ({ payload }) => handled.push(payload.issue.title));

const shopify = shopifyApi({
  apiKey: 'unused', apiSecretKey: SECRET, hostName: 'localhost', apiVersion: '2026-01', isEmbeddedApp: false,
  logger: { level: LogSeverity.Error },
});
async function handleShopify(request, response) {
  const rawBody = String(await buffer(request));
  const result = await shopify.webhooks.validate({ rawBody, rawRequest: request, rawResponse: response });
  assert.deepEqual([result.valid, result.topic, result.domain], [true, 'ORDERS_PAID', 'made-up.myshopify.com']);
  handled.push(JSON.parse(rawBody).note);
  response.end();
}

const slackReceiver = new bolt.HTTPReceiver({ signingSecret: SECRET, endpoints: '/slack', logLevel: 'error' });
const slack = new bolt.App({ receiver: slackReceiver, authorize: async () => ({ botToken: 'unused', botId: 'B1' }) });
slack.event('app_mention', async ({ event }) => handled.push(event.text));
slack.command('/order', async ({ command, ack }) => {
  handled.push(command.text);
  await ack();
});

const routes = {
  '/stripe': handleStripe,
  '/github': createNodeMiddleware(github, { path: '/github' }),
  '/shopify': handleShopify,
  '/slack': slackReceiver.requestListener,
};

let downUntil = 0;
let rejectedSignatures = 0;
const service = createServer(async (request, response) => {
  if (Date.now() < downUntil) {
    response.writeHead(503, { 'Retry-After': Math.ceil((downUntil - Date.now()) / 1000) }).end();
    return;
  }
  try {
    await routes[request.url](request, response);
  } catch {
    rejectedSignatures++;
    response.writeHead(400).end();
  }
});

// The providers. Their bodies have white space, escapes and numbers that would not survive being parsed and written again.

const json = members => `{ ${members},\r\n\t"big": 12345678901234567890.10, "escaped": "\\u00e4\\/" }\n`;
const hmac = (text, encoding) => createHmac('sha256', SECRET).update(text).digest(encoding);

function fromSlack(body, time, contentType) {
  const signature = 'v0=' + hmac(`v0:${time}:${body}`, 'hex');
  return { producer: 'slack', body, headers: { 'Content-Type': contentType, 'X-Slack-Request-Timestamp': time, 'X-Slack-Signature': signature } };
}

const providers = {
  async stripe(text, time) {
    const body = json(`"id": "evt_${randomUUID()}", "object": "event", "type": "invoice.paid",
      "api_version": "2099-01-01.unknown", "data": { "object": { "description": "${text}" } }`);
    const signature = stripe.webhooks.generateTestHeaderString({ payload: body, secret: SECRET, timestamp: time });
    return { producer: 'stripe', body, headers: { 'Stripe-Signature': signature } };
  },
  async github(text) {
    const body = json(`"action": "opened", "issue": { "number": 7, "title": "${text}" }`);
    const headers = { 'X-GitHub-Event': 'issues', 'X-GitHub-Delivery': randomUUID(), 'X-Hub-Signature-256': await github.sign(body) };
    return { producer: 'github', body, headers };
  },
  async shopify(text) {
    const body = json(`"id": 820982911946154508, "note": "${text}"`);
    const headers = {
      'X-Shopify-Topic': 'orders/paid', 'X-Shopify-Shop-Domain': 'made-up.myshopify.com', 'X-Shopify-API-Version': '2026-01',
      'X-Shopify-Webhook-Id': randomUUID(), 'X-Shopify-Hmac-Sha256': hmac(body, 'base64'),
    };
    return { producer: 'shopify', body, headers };
  },
  async slackEvent(text, time) {
    const body = json(`"type": "event_callback", "event_id": "${randomUUID()}", "team_id": "T1",
      "event": { "type": "app_mention", "user": "U1", "text": "${text}" }`);
    return fromSlack(body, time, 'application/json');
  },
  async slackCommand(text, time) {
    const body = String(new URLSearchParams({ team_id: 'T1', user_id: 'U1', command: '/order', text, trigger_id: randomUUID() }));
    return fromSlack(body, time, 'application/x-www-form-urlencoded');
  },
};

// The receiver, with all that the team writes.

const home = mkdtempSync(join(tmpdir(), 'receiver-'));
let receiver, receiverUrl, serviceUrl;
let log = '';

async function until(condition) {
  for (const deadline = Date.now() + 120_000; !condition(); await sleep(100)) {
    assert.ok(Date.now() < deadline && receiver.exitCode === null, `handled: ${handled}\n${log}`);
  }
}

before(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  serviceUrl = `http://127.0.0.1:${service.address().port}`;
  const producers = Object.keys(routes).map(path => `    ${path.slice(1)}: { secrets: ["${SECRET}"], forward-to: "${serviceUrl}${path}" }`);
  writeFileSync(join(home, 'application.yaml'), ['event-receipts:', '  producers:', ...producers].join('\n'));
  receiver = spawn(process.argv[2], [...process.argv.slice(3), '--server.port=0'], { cwd: home, stdio: ['ignore', 'pipe', 'inherit'] });
  receiver.stdout.on('data', text => (log += text));
  await until(() => log.includes('Webhooks of slack are forwarded'));
  receiverUrl = `http://127.0.0.1:${log.match(/listens on \S+:(\d+)/)[1]}/webhooks`;
});

after(async () => {
  service.close();
  if (receiver.kill()) await once(receiver, 'exit');
  rmSync(home, { recursive: true });
});

async function post(base, { producer, headers, body }) {
  const response = await fetch(`${base}/${producer}`, { method: 'POST', headers: { 'Content-Type': 'application/json', ...headers }, body });
  await response.text();
  return response.status;
}

/** Sends one webhook of each kind twice, as signed so many seconds ago, and waits until each is handled once. */
async function sendAll(ageInSeconds) {
  handled.length = 0;
  const texts = Object.keys(providers).map(name => `${name}: Käse 🧀`);
  const time = Math.floor(Date.now() / 1000) - ageInSeconds;
  const requests = await Promise.all(Object.values(providers).map((provider, i) => provider(texts[i], time)));
  for (const request of [...requests, ...requests]) {
    assert.equal(await post(receiverUrl, request), 200);
  }
  await until(() => handled.length >= texts.length);
  assert.deepEqual(handled.toSorted(), texts.toSorted());
  return requests;
}

test('unchanged handlers accept what is forwarded', async () => {
  await sendAll(0);

  assert.doesNotMatch(log, /WARN.*(contract|target|forward)/);
});

test('a handler that had another secret for a while gets the event without an operator', async () => {
  handled.length = 0;
  stripeSecret = 'whsec_another-secret';
  assert.equal(await post(receiverUrl, await providers.stripe('rotated', Math.floor(Date.now() / 1000))), 200);
  await until(() => rejectedSignatures > 0);

  stripeSecret = SECRET;

  await until(() => handled.includes('rotated'));
});

// The provider's signatures are almost five minutes old when the outage begins, so the test waits for eight seconds only.
test('they accept it after an outage that outlasts their tolerance', async () => {
  downUntil = Date.now() + 8_000;

  const requests = await sendAll(TOLERANCE_SECONDS - 6);

  for (const original of requests.filter(request => ['stripe', 'slack'].includes(request.producer))) {
    assert.match(String(await post(serviceUrl, original)), /40[01]/, "the provider's own signature has expired");
  }
});
