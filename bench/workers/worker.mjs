// Fills a new queue, drains it, and prints the messages per second: worker.mjs CLIENT NODES CONCURRENCY PREFETCH COUNT

import { randomUUID } from "node:crypto";
import amqp from "amqplib";
import { Holdfast } from "../../clients/typescript/dist/index.js";

const nodes = process.argv[3].split(",");
const [concurrency, prefetch, count] = process.argv.slice(4).map(Number);
const warmup = Math.floor(count / 5);
const name = randomUUID();
const body = Buffer.alloc(100);

const { promise: finished, resolve: finish } = Promise.withResolvers();
const times = [];
let handled = 0;

function handle() {
  handled++;
  if (handled === warmup || handled === count) times.push(performance.now());
  if (handled === count) finish();
}

async function typescript() {
  await using holdfast = new Holdfast({ url: nodes.map((node) => `http://${node}`) });
  const queue = holdfast.queue(name);
  await queue.create();
  await queue.sendAll(Array(count).fill({ body }));
  await queue.consume(handle, { concurrency, prefetch });
  await finished;
}

async function amqplib() {
  const connection = await amqp.connect(`amqp://${nodes[0]}`, { noDelay: true });
  const channel = await connection.createConfirmChannel();
  await channel.assertQueue(name, { arguments: { "x-queue-type": "quorum" } });
  for (let sent = 0; sent < count; sent++) channel.sendToQueue(name, body, { persistent: true });
  await channel.waitForConfirms();
  await channel.prefetch(concurrency + prefetch);
  await channel.consume(name, (message) => {
    handle();
    channel.ack(message);
  });
  await finished;
  await channel.close();
  await connection.close();
}

await { typescript, amqplib }[process.argv[2]]();
console.log((1000 * (count - warmup)) / (times[1] - times[0]));
