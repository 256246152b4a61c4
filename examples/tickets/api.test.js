/** Ordinary sequential tests. They pass with and without the bug. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

const { BASE_URL = 'http://127.0.0.1:3000' } = process.env;

const post = (path, body = {}) =>
  fetch(BASE_URL + path, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });

test('each seat is sold once', async () => {
  const show = await (await post('/shows', { seats: 4 })).json();
  assert.equal((await post(`/shows/${show.id}/seats/3`)).status, 201);
  assert.equal((await post(`/shows/${show.id}/seats/4`)).status, 201);
  assert.equal((await post(`/shows/${show.id}/seats/3`)).status, 409);
});
