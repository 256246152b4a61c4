export interface Located {
  readonly x: number;
}
export class Point<T> implements Located {
  declare absent: T;
  unset?: string;
  readonly x: number = 1;
}
