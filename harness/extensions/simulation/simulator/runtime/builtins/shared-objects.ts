/** Undoes what nodes change in the classes that the whole thread shares, so that one seed cannot affect the next. */
import { EventEmitter } from 'node:events';
import { ClientRequest, IncomingMessage, OutgoingMessage, Server, ServerResponse } from 'node:http';
import net from 'node:net';
import {
  Duplex,
  getDefaultHighWaterMark,
  Readable,
  Stream,
  setDefaultHighWaterMark,
  Transform,
  Writable,
} from 'node:stream';
import { inspect } from 'node:util';
import type { SimulatedProcess } from '../simulated-process.ts';
import { patchFunction } from './copies.ts';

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

/** A function, because the global `Date` is replaced after this module has loaded. */
const sharedObjects = (): readonly object[] => [
  ...classes.flatMap((shared) => [shared, shared.prototype]),
  ...[Date, Math, JSON, Reflect, Intl, inspect.defaultOptions],
];

/** Prevents the changes that could not be undone, and that would fail in the node's next incarnation. */
export function protectSharedObjects(): void {
  const shared = new Set<unknown>(sharedObjects());
  const reversible = (target: unknown, key: unknown, descriptor: unknown): unknown =>
    Reflect.getOwnPropertyDescriptor(target as object, key as PropertyKey)?.configurable === false
      ? descriptor
      : Object.create(descriptor as object, { configurable: { value: true } });
  for (const namespace of [Object, Reflect]) {
    patchFunction(namespace, 'defineProperty', (_, [target, key, descriptor], real) =>
      real(target, key, shared.has(target) ? reversible(target, key, descriptor) : descriptor),
    );
    for (const name of ['freeze', 'seal', 'preventExtensions'])
      patchFunction(namespace, name, (owner, [target], real) =>
        shared.has(target)
          ? owner.refuse(`freezes a built-in object, which all nodes share (${name})`, 'skip this hardening in tests')
          : real(target),
      );
  }
  patchFunction(Object, 'defineProperties', (_, [target, descriptors], real) => {
    if (!shared.has(target)) return real(target, descriptors);
    const own: Record<PropertyKey, PropertyDescriptor> = { ...(descriptors as object) };
    for (const key of Reflect.ownKeys(own)) Object.defineProperty(target, key, own[key]!);
    return target;
  });
}

function snapshot(): () => void {
  const snapshots = sharedObjects().map(snapshotOf);
  const highWaterMarks = [false, true].map((isObjectMode) => getDefaultHighWaterMark(isObjectMode));
  const { defaultMaxListeners, captureRejections } = EventEmitter;
  return () => {
    for (const restoreOne of snapshots) restoreOne();
    for (const [mode, mark] of highWaterMarks.entries()) setDefaultHighWaterMark(mode === 1, mark);
    Object.assign(EventEmitter, { defaultMaxListeners, captureRejections });
  };
}

/** The objects are restored when no node is left in the thread, at the latest when its simulations have ended. */
export function restoreSharedObjectsAfter(node: SimulatedProcess): void {
  if (liveNodes++ === 0) restore = snapshot();
  node.onExit(() => --liveNodes === 0 && restore?.());
}
