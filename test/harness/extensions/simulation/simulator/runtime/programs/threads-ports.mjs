import { once } from 'node:events';
import { receiveMessageOnPort } from 'node:worker_threads';

const { port1, port2 } = new MessageChannel();
console.log(port1 instanceof MessagePort, port1.hasRef(), receiveMessageOnPort(port2));
const value = { map: new Map([[1, 2n]]), bytes: new Uint8Array([1, 2]) };
port1.postMessage(value, [value.bytes.buffer]);
value.map.clear();
console.log(value.bytes.length, receiveMessageOnPort(port2));

const inner = new MessageChannel();
for (const invalid of [() => 1, { port: inner.port2 }])
  try {
    port1.postMessage(invalid);
  } catch {
    console.log('cannot be cloned');
  }
inner.port1.postMessage('sent before the transfer');
port1.postMessage(new Set([inner.port2]), { transfer: [inner.port2] });
const { data, ports } = await new Promise((resolve) => (port2.onmessage = resolve));
console.log(data.has(ports[0]), port2.hasRef());
console.log(await once(structuredClone(ports[0], { transfer: [ports[0]] }), 'message'));

port2.on('message', console.log);
port1.postMessage('first');
port1.postMessage('last');
port1.close();
await once(port2, 'close');

const channels = ['a', 'a', 'b'].map((name) => new BroadcastChannel(name));
for (const [at, channel] of channels.entries()) channel.onmessage = (event) => console.log(at, event.data);
channels[0].postMessage('news');
await once(channels[1], 'message');
console.log(channels[0] instanceof BroadcastChannel, channels[2].name);

const cells = new Int32Array(new SharedArrayBuffer(8));
console.log(Atomics.waitAsync(cells, 0, 1), await Atomics.waitAsync(cells, 0, 0, 1).value);
const waiting = Atomics.waitAsync(structuredClone(cells), 1, 0).value;
console.log(Atomics.notify(cells, 0), Atomics.notify(cells.subarray(1), 0), await waiting);
for (const channel of channels) channel.close();
