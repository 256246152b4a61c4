console.log('slow starts');
await new Promise(setImmediate);
console.log('slow ends');
