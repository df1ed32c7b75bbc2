import { describe } from 'node:test';
import { fake } from '../support/stores.ts';
import { storeKeepsTheContract } from './store.ts';

describe('the fake store', () => storeKeepsTheContract(fake));
