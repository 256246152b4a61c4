/**
 * Node's native TLS and HTTP/2 code defers work to a queue of its own, which only the real event loop runs. A batch
 * therefore ends with the event that has added to this queue. Two entries of the runtime enclose the additions: the first
 * enters their process, and the second starts the next batch. The queue keeps its order, so nothing real runs in between.
 */
import process from 'node:process';
import tls from 'node:tls';
import { runTicks } from '../../core/simulation.ts';
import { currentProcess, outsideSimulation, switchTo } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { adoptTimers } from '../timers.ts';
import { catchUncaughtErrors } from '../uncaught.ts';
import { JSStream, type StreamHandle, streams, tlsBinding, uv } from './bindings.ts';

/** Drains the ticks of `first`, or else of the clients, and then runs events until `mustEnd`. */
type Batch = (mustEnd: () => boolean, first?: SimulatedProcess) => void;

/** A batch, with the native immediates that precede it. */
interface Section {
  /** The length of the real queues at its start. Undefined until the thread uses TLS or HTTP/2. */
  queued?: number;
  /** The process that has queued native immediates in it. */
  owner?: SimulatedProcess;
  stopCatching(): void;
}

/** The real event loop gets no further until its native queue is empty. */
const maxBatchesInARow = 16;

const { getActiveResourcesInfo } = process;
const { wrap } = tlsBinding;
const idleTriggers: StreamHandle[] = [];
let watched: WeakSet<SimulatedProcess> | undefined;
let section: Section | undefined;

/** Runs at least one batch, and all native immediates that follow from it. */
export function runBatches(batch: Batch): Promise<void> {
  return new Promise((resolve) => {
    const run = (count: number, first?: SimulatedProcess): void => {
      const own = section!;
      batch(() => own.owner !== undefined || count > maxBatchesInARow, first);
      own.stopCatching();
      section = undefined;
      if (own.owner === undefined) resolve();
      else setNativeImmediate(() => run(count + 1, switchTo(undefined)));
    };
    // Microtasks cannot be drained from within a microtask.
    setImmediate(() => {
      beginSection();
      run(1);
    });
  });
}

/** Must precede the first native immediate of the current process. */
export function watchNativeImmediates(): void {
  adoptTimers();
  watched ??= new WeakSet();
  watched.add(currentProcess()!);
  if (section!.queued === undefined) queueEntry(section!);
}

/** Must follow `adoptTimers`, because Node counts both kinds of immediates together. */
export function noteNativeImmediates(): void {
  if (section?.queued === undefined || section.owner !== undefined) return;
  const current = currentProcess();
  if (current !== undefined && watched!.has(current) && countImmediates() > section.queued) section.owner = current;
}

function beginSection(): void {
  section = { stopCatching: catchUncaughtErrors() };
  if (watched !== undefined) queueEntry(section);
}

function queueEntry(own: Section): void {
  setNativeImmediate(() => {
    if (own.owner === undefined) return;
    runTicks(); // those of the host
    beginSection();
    switchTo(own.owner);
  });
  own.queued = countImmediates();
}

function countImmediates(): number {
  // Immediates come last.
  const resources = getActiveResourcesInfo();
  return resources.length - resources.indexOf('Immediate');
}

/** A TLS stream completes an empty write in a native immediate, if the stream below has handled it synchronously. */
function setNativeImmediate(callback: () => void): void {
  const trigger = idleTriggers.pop() ?? outsideSimulation(createTrigger);
  const request = new streams.WriteWrap();
  request.oncomplete = () => {
    idleTriggers.push(trigger);
    callback();
  };
  outsideSimulation(() => trigger.writeBuffer(request, Buffer.alloc(0)));
}

function createTrigger(): StreamHandle {
  const below = Object.assign(new JSStream(), { isClosing: () => false, onwrite: () => uv.UV_EPIPE });
  // The native reference to `below` does not keep it from being collected.
  return Object.assign(wrap(below, tls.createSecureContext({ ca: [] }).context, true, false), { below });
}
