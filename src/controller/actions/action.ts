/** One step of a verdict, as plain data: a write to the API server or an order to a member. */
import type { Order } from './orders.ts';
import type { Write } from './writes.ts';

export type Action = Write | Order;
