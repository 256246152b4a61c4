/** Undoes what nodes change in the classes that the whole thread shares, so that one seed cannot affect the next. */
import { EventEmitter } from 'node:events';
import { ClientRequest, IncomingMessage, OutgoingMessage, Server, ServerResponse } from 'node:http';
import net from 'node:net';
import { Duplex, Readable, Stream, Transform, Writable } from 'node:stream';
import { inspect } from 'node:util';
import type { SimulatedProcess } from '../simulated-process.ts';

const classes = [
  ...[Object, Function, Array, String, Number, Boolean, BigInt, Symbol, Date, RegExp, Promise, Error, TypeError],
  ...[RangeError, Map, Set, WeakMap, WeakSet, ArrayBuffer, Uint8Array, Object.getPrototypeOf(Uint8Array), Buffer],
  ...[URL, URLSearchParams, EventTarget, AbortSignal, EventEmitter, Stream, Readable, Writable, Duplex, Transform],
  ...[net.Socket, net.Server, Server, IncomingMessage, OutgoingMessage, ServerResponse, ClientRequest],
];
const fields = ['value', 'get', 'set', 'writable', 'enumerable'] as const;

let liveNodes = 0;
let restore: (() => void) | undefined;

function snapshotOf(object: object): () => void {
  const saved = new Map(Reflect.ownKeys(object).map((key) => [key, Reflect.getOwnPropertyDescriptor(object, key)!]));
  return () => {
    for (const key of Reflect.ownKeys(object)) if (!saved.has(key)) Reflect.deleteProperty(object, key);
    for (const [key, before] of saved) {
      const now = Reflect.getOwnPropertyDescriptor(object, key);
      // Defining an unchanged property would discard optimized code.
      if (now === undefined || fields.some((field) => !Object.is(now[field], before[field])))
        Reflect.defineProperty(object, key, before);
    }
  };
}

function snapshot(): () => void {
  // The global `Date` has been replaced since this module was loaded.
  const others = [Date, Math, JSON, Reflect, inspect.defaultOptions];
  const snapshots = [...classes.flatMap((shared) => [shared, shared.prototype]), ...others].map(snapshotOf);
  const { defaultMaxListeners, captureRejections } = EventEmitter;
  return () => {
    for (const restoreOne of snapshots) restoreOne();
    Object.assign(EventEmitter, { defaultMaxListeners, captureRejections });
  };
}

/** The objects are restored when no node is left in the thread, at the latest when its simulations have ended. */
export function restoreSharedObjectsAfter(node: SimulatedProcess): void {
  if (liveNodes++ === 0) restore = snapshot();
  node.onExit(() => --liveNodes === 0 && restore?.());
}
