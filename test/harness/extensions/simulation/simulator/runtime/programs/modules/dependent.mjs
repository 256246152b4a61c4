import './slow.mjs';

console.log('dependent');
