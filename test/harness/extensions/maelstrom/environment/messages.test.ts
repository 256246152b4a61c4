import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import {
  type Message,
  parseMessage,
  textWithId,
} from '../../../../../harness/extensions/maelstrom/environment/message.ts';
import { NodeOutput } from '../../../../../harness/extensions/maelstrom/environment/node-output.ts';
import { RpcClient } from '../../../../../harness/extensions/maelstrom/environment/rpc-client.ts';
import { anyList } from '../../../../../harness/extensions/maelstrom/workloads/fields.ts';
import { replyWith } from '../../../../../harness/extensions/maelstrom/workloads/protocol.ts';
import { Simulation } from '../../../../../harness/extensions/simulation/simulator/core/simulation.ts';

/** The messages and problems in a node's output. */
function read(text: string): (Message | string)[] {
  const found: (Message | string)[] = [];
  const add = (one: Message | string): void => void found.push(one);
  new NodeOutput({ exists: (name) => /^[nc]\d$/.test(name), onMessage: add, onProblem: add }).write(text);
  return found;
}

const line = (rest: string): string => `{"src":"n0","dest":"n1"${rest}}\n`;

describe('the envelope of a message', () => {
  it.each([
    [line(',"body":{},"ttl":3'), /the field "ttl" outside its body/],
    [line(',"body":{},"in_reply_to":null'), /the field "in_reply_to" outside its body/],
    [line(',"body":{},"id":null'), /id is not an integer/],
    [line(',"body":{},"id":"7"'), /id is not an integer/],
    [line(',"body":{"id":7},"id":7.0'), /id is not an integer/],
    [line(',"body":{},"id":{"id":7}'), /id is not an integer/],
    [line(',"body":"text"'), /body is not an object/],
    ['{"src":"n0","dest":1,"body":{}}\n', /lacks the strings src and dest/],
    ['null\n', /lacks the strings src and dest/],
    [' \r\n', /is empty/],
    [`\uFEFF${line(',"body":{}')}`, /byte order mark/],
  ])('is refused in %j', (text, problem) => {
    expect(read(text)).toEqual([expect.stringMatching(problem)]);
  });

  it.each([
    [line(',"body":{"x":1.0}'), '{"id":42,"src":"n0","dest":"n1","body":{"x":1.0}}'],
    [` ${line(',"body":{}').trim()}\r\n`, '{"id":42,"src":"n0","dest":"n1","body":{}}'],
    [line(''), '{"id":42,"src":"n0","dest":"n1","body":{}}'],
    [line(',"body":null,"id":1'), '{"id":42,"src":"n0","dest":"n1","body":{}}'],
    [
      line(',"body":{"id":{"a":"}\\"id\\":1"}},"id" : 18446744073709551615'),
      '{"src":"n0","dest":"n1","body":{"id":{"a":"}\\"id\\":1"}},"id" : 42}',
    ],
  ])('is delivered with the number that the network gives it in %j', (text, delivered) => {
    expect(read(text).map((message) => textWithId(message as Message, 42))).toEqual([delivered]);
  });
});

describe('the body of a reply', () => {
  const schema = replyWith({ value: z.int(), items: anyList.optional() });

  function replied(fields: string) {
    const time = new Simulation();
    const client = new RpcClient('c1', time, () => undefined);
    const reply = client.call('n0', { type: 'read' }, schema, 5000);
    client.receive(parseMessage(`{"src":"n0","dest":"c1","body":{${fields}}}`, () => true) as Message);
    return time.drive(reply);
  }
  const ok = '"type":"read_ok","in_reply_to":1';

  it.each([
    [`${ok},"value":2,"extra":null`, /invalid body .*extra/],
    [`${ok}`, /invalid body\.value/],
    [`${ok},"value":"2"`, /invalid body\.value/],
    [`${ok},"value":2.0`, /invalid body\.value .*without a decimal point/],
    [`${ok},"value": 2e1`, /invalid body\.value/],
    [`${ok},"value":2,"msg_id":null`, /invalid body\.msg_id/],
    [`${ok},"value":2,"msg_id":0.5`, /invalid body\.msg_id/],
    [`${ok},"value":2,"msg_id":3.0`, /invalid body\.msg_id/],
    ['"type":"read_ok","in_reply_to":1.0,"value":2', /a wrong in_reply_to/],
  ])('violates the protocol with %s', async (fields, message) => {
    await expect(replied(fields)).rejects.toMatchObject({
      brokenContract: true,
      message: expect.stringMatching(message),
    });
  });

  it('may have a 64-bit msg_id, and keeps floats apart from integers', async () => {
    const reply = await replied(`${ok},"value":2,"msg_id":9223372036854775807,"items":[1,1.0,1.5,"a:1.0"]`);
    expect(reply).toMatchObject({ value: 2, items: [1, '1.0', 1.5, 'a:1.0'] });
  });

  it.each([
    [',"code":11,"detail":"any field"', true],
    [',"code":1000', false],
    [',"code":"11"', false],
    [',"code":11.0', false],
    ['', false],
  ])('is a legal error with %j, definite: %s', async (fields, isDefinite) => {
    const error = await replied(`"type":"error","in_reply_to":1${fields}`).catch((thrown) => thrown);
    expect([Boolean(error.didNotHappen), Boolean(error.brokenContract)]).toEqual([isDefinite, false]);
    expect(error).toBeInstanceOf(Error);
  });
});
