// Answers a webhook once pg-boss has stored it. The rows of a batch of jobs commit together with its completion.
// The argument chooses the variant:
//   batches  up to 200 jobs in a transaction
//   grouped  batches, and requests that wait at the same moment also share one insert
import { createHmac, hash, timingSafeEqual } from 'node:crypto'
import { createServer } from 'node:http'
import { PgBoss } from 'pg-boss'

const variant = process.argv[2]
const boss = new PgBoss({ connectionString: process.env.DATABASE_URL, schedule: false })
boss.on('error', error => console.error(`pg-boss: ${error.message}`))
await boss.start()
await boss.createQueue('payments')

// Half a second is the shortest interval that pg-boss allows.
const options = { transactional: true, burstWhenBatchFull: true, pollingIntervalSeconds: 0.5, batchSize: 200 }
await boss.work('payments', options, book)

async function book (jobs, transaction) {
  const events = jobs.map(job => job.data)
  const invoices = events.map(event => event.data.object)
  await transaction.executeSql(
    `insert into payment (event_id, invoice, customer, amount)
     select * from unnest($1::text[], $2::text[], $3::text[], $4::bigint[])`,
    [events.map(event => event.id), ...['id', 'customer', 'amount_paid'].map(name => invoices.map(each => each[name]))])
}

const waiting = []
let lastInsert = Promise.resolve()

function store (job) {
  if (variant !== 'grouped') return boss.send('payments', job.data, { id: job.id })
  waiting.push(job)
  if (waiting.length === 1) lastInsert = lastInsert.then(() => boss.insert('payments', waiting.splice(0)))
  return lastInsert
}

function isSigned (header, body) {
  const [, time, signature] = /^t=(\d+),v1=([0-9a-f]{64})/.exec(header ?? '') ?? []
  if (!time || Math.abs(Date.now() / 1000 - time) > 300) return false
  const expected = createHmac('sha256', process.env.WEBHOOK_SECRET).update(`${time}.`).update(body).digest()
  return timingSafeEqual(expected, Buffer.from(signature, 'hex'))
}

// The job's id comes from the event's id, so a duplicate is dropped.
const toUuid = text => hash('sha256', text).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')

createServer((request, response) => {
  const chunks = []
  request.on('data', chunk => chunks.push(chunk)).on('end', async () => {
    const body = Buffer.concat(chunks)
    if (isSigned(request.headers['stripe-signature'], body)) {
      const event = JSON.parse(body)
      await store({ id: toUuid(event.id), data: event })
    } else {
      response.statusCode = 401
    }
    response.end()
  })
}).listen(Number(process.env.PORT), '127.0.0.1')
