import {mountGroupView} from '../murmuration/console/group-view.js';
import {mountAccounts} from './accounts.js';
import {element} from './dom.js';
import {mountFaults} from './faults.js';
import {mountLoad} from './load.js';
import {mountPayment} from './payment.js';
import {isSharded, mountShards} from './shards.js';

const accounts = mountAccounts();
mountPayment(accounts.refresh);
mountLoad();
const buttons = await mountFaults();
if (await isSharded()) {
  mountShards(document.getElementById('group'), buttons);
} else {
  mountGroupView(document.getElementById('group'), {
    base: new URL('../murmuration/', import.meta.url).href,
    group: 'bank',
    nodeActions: buttons.size === 0 ? undefined : (name) => buttons.get(name) ?? element('div'),
  });
}
