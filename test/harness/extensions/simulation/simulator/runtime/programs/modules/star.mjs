export * from './counter.mjs';
export * as all from './counter.mjs';
export { count as 'the count' } from './counter.mjs';
export default () => 1;
