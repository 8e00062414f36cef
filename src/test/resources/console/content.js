// Creates one resource of each kind for the console's pages. ConsolePage runs this as a function body. Returns the ids.
const text = '<img src=x onerror="document.title=0">';
const open = async name => (await send('POST', '/sessions', {name: `console-${name}`, ttl: '10m', metadata: {host: text}})).session;
const [worker, web] = [await open('worker'), await open('web')];
const acquire = (session, owner, more) => send('POST', '/locks/console.ledger/acquire?poll=0s', {session, owner, ...more});
await acquire(worker, text, {comment: text});
const {ticket} = await acquire(web, 'frontend@web-1.example.com', {wait: '5m'});
await send('PUT', '/queues/console.jobs', {failuresMax: 1});
await send('POST', '/queues/console.jobs/messages', {to: text});
const {messages: [{receipt}]} = await send('POST', '/queues/console.jobs/receive', {consumer: 'console', wait: '5s'});
await send('POST', `/queues/console.jobs/receipts/${receipt}/fail`, {reason: text});
await send('PUT', '/caches/console.users', {});
await send('PUT', `/caches/console.users/entries/${encodeURIComponent('<b>a/b</b>')}`, text);
await send('PUT', '/semaphores/console.exports', {permits: 2});
await send('POST', '/semaphores/console.exports/acquire', {session: worker, owner: text});
await send('POST', '/elections/console.boss/campaign', {session: worker, candidate: 'worker', value: text});
await send('PUT', '/groups/console.api/members/w1', {session: worker, value: text});
return {text, worker, ticket};
