#!/usr/bin/env node
// An echo and id server that makes the mistake that its argument names.
import { createInterface } from 'node:readline';

const [mistake] = process.argv.slice(2);
let buffered = '';
let ids = 0n;
let isInitialised = false;

function answerLate({ node_id: src, node_ids: nodes }, line) {
  for (const dest of nodes) console.log(JSON.stringify({ src, dest, body: { type: 'hello' } }));
  setTimeout(() => {
    isInitialised = true;
    console.log(line);
  }, 100);
}

function reply({ src, dest, body }) {
  const isInit = body.type === 'init';
  if (body.type === 'hello' && !isInitialised) throw new Error('hello before init_ok');
  if (body.type === 'hello') return;
  const answer = { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: body.echo };
  if (mistake === 'exit') throw new Error('no such table');
  if (mistake === 'debug-at-start' || (mistake === 'debug' && !isInit)) console.log('got', body.type);
  if (mistake === 'init-without-reply-to' || (mistake === 'no-reply-to' && !isInit)) answer.in_reply_to = undefined;
  if (mistake === 'extra-field' && !isInit) answer.note = 1;
  if (body.type === 'generate') answer.id = 'ID';
  const ttl = mistake === 'envelope-at-start' || (mistake === 'envelope' && !isInit) ? 3 : undefined;
  const line = JSON.stringify({ src: dest, dest: mistake === 'unknown-dest' ? 'client' : src, ttl, body: answer });
  if (mistake === 'slow-init' && isInit) answerLate(body, line);
  else if (mistake === 'unflushed') buffered += `${line}\n`;
  else if (mistake === 'no-newline') process.stdout.write(line);
  else console.log(line.replace('"ID"', 2n ** 62n + ids++));
}

createInterface({ input: process.stdin })
  .on('line', (line) => reply(JSON.parse(line)))
  .on('close', () => process.stdout.write(buffered));
