import hoisted, { late } from './cycle-a.mjs';

export const seen = [hoisted(), hoisted.name];
try {
  seen.push(late);
} catch (error) {
  seen.push(error.name);
}
