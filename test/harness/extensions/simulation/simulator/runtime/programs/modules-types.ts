import { createRequire } from 'node:module';
import { type Located, Point } from './modules/point.mts';

const point = new Point<string>() satisfies Located;
const { area } = createRequire(import.meta.url)('./modules/shapes.cts') as { area(side: number): number };
console.log(point, area(3), /modules-types.ts:\d+/.exec(new Error('here').stack!)![0]);
