import { seen } from './cycle-b.mjs';

export default function () {
  return 'hoisted';
}
export const late = seen;
