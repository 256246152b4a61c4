await undefined;
throw new Error('rejected');
