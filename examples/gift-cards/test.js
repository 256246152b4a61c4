/** An ordinary sequential test. It passes with and without the bug. */
import assert from 'node:assert/strict';

async function post(path, body) {
  const headers = { 'content-type': 'application/json', 'x-api-key': 'example-key' };
  return (await fetch(process.env.BASE_URL + path, { method: 'POST', headers, body: JSON.stringify(body) })).json();
}

const card = await post('/cards', { amount: 50 });
assert.equal((await post(`/cards/${card.id}/spend`, { amount: 20 })).balance, 30);
assert.equal((await post(`/cards/${card.id}/spend`, { amount: 40 })).error, 'the balance is too low');
