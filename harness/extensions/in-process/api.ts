/** Linearizability tests for in-process objects, such as caches, locks and queues. */
export { checkObject, type ObjectChecked, type ObjectOptions } from './check-object.ts';
export { waits } from './sequential.ts';
