// A small library for nodes that speak Maelstrom's protocol.
import { createInterface } from 'node:readline';

export const node = { id: '', ids: [], peers: [] };

const handlers = new Map();
const pending = new Map();
let lastMessageId = 0;

/** An error with one of the protocol's codes, such as 20 for a key that does not exist. */
export const rpcError = (code, text) => Object.assign(new Error(text), { code });

/** Handles messages of this type. The fields that the handler returns make up the reply, if the sender expects one. */
export const on = (type, handler) => handlers.set(type, handler);

/** Sends a message that needs no reply. */
export const send = (dest, body) => console.log(JSON.stringify({ src: node.id, dest, body }));

/** Resolves to the body of the reply. Rejects after an error reply, or with code 0 after the timeout. */
export function rpc(dest, body, timeoutMs = 1000) {
  const id = ++lastMessageId;
  return new Promise((resolve, reject) => {
    const settle = (reply) => {
      clearTimeout(timer);
      pending.delete(id);
      if (reply.type === 'error') reject(rpcError(reply.code, reply.text));
      else resolve(reply);
    };
    const timer = setTimeout(settle, timeoutMs, { type: 'error', code: 0, text: `no reply from ${dest}` });
    pending.set(id, settle);
    send(dest, { ...body, msg_id: id });
  });
}

on('init', ({ node_id: id, node_ids: ids }) => {
  Object.assign(node, { id, ids, peers: ids.filter((other) => other !== id) });
});

async function replyTo(body, src) {
  try {
    if (!handlers.has(body.type)) throw rpcError(10, `unknown message type ${body.type}`);
    return { ...(await handlers.get(body.type)(body, src)), type: `${body.type}_ok` };
  } catch (error) {
    return { type: 'error', code: Number.isInteger(error.code) ? error.code : 13, text: error.message };
  }
}

createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to !== undefined) return pending.get(body.in_reply_to)?.(body);
  const reply = await replyTo(body, src);
  if (body.msg_id !== undefined) send(src, { ...reply, in_reply_to: body.msg_id });
});
