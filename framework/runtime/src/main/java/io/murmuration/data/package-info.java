/** What purges and the display of entities share between groups, sharded services and the admin API. Internal. */
@NullMarked
package io.murmuration.data;

import org.jspecify.annotations.NullMarked;
