export let count = 0;
export function increment() {
  count++;
  return this;
}
export class Box {}
export const {
  first,
  rest: [second],
} = { first: 1, rest: [2] };
export default class {}
