/** The process of a mock. */
import { mockConfigIn, startMock } from './server.ts';

startMock(mockConfigIn(process.env), (line) => console.log(`${new Date().toISOString()} ${line}`));
