/** The process of a mock. */
import { startMock } from './server.ts';

startMock(JSON.parse(process.env.FAULTLINE_MOCK!), (line) => console.log(`${new Date().toISOString()} ${line}`));
