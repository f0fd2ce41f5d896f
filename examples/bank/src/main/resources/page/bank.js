import {mountGroupView} from '../murmuration/console/group-view.js';
import {mountAccounts} from './accounts.js';
import {mountFaults} from './faults.js';
import {mountLoad} from './load.js';
import {mountPayment} from './payment.js';

const accounts = mountAccounts();
mountPayment(accounts.refresh);
mountLoad();
mountGroupView(document.getElementById('group'), {
  base: new URL('../murmuration/', import.meta.url).href,
  group: 'bank',
  nodeActions: await mountFaults(),
});
