import { describe } from 'node:test';
import { storeKeepsTheContract } from '../contract/store.ts';
import { noVersitygw, versitygw } from '../support/stores.ts';

describe('versitygw', { skip: noVersitygw }, () => storeKeepsTheContract(versitygw));
