import type { Operations } from '../data/operations.ts';
import { unpackOperations } from '../data/report.ts';
import { readEmbeddedData } from './embedded.ts';

let operations: Promise<Operations> | undefined;

/** All operations of the run, unpacked after the first screen has been painted. */
export const allOperations = (): Promise<Operations> => {
  operations ??= afterFirstScreen()
    .then(() => readEmbeddedData('later'))
    .then(unpackOperations);
  return operations;
};

/** Resolves when the data that follows the script can be read. */
export const afterFirstScreen = (): Promise<unknown> => Promise.all([documentParsed(), firstPaint()]);

const documentParsed = (): Promise<unknown> =>
  document.readyState === 'loading'
    ? new Promise((resolve) => document.addEventListener('DOMContentLoaded', resolve, { once: true }))
    : Promise.resolve();

/** A background tab never paints, so the wait needs a timeout. */
const backgroundMs = 100;

const firstPaint = (): Promise<void> =>
  new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, backgroundMs);
  });
