/** A replicated inventory with an HTTP API. */
@NullMarked
package com.example.inventory;

import org.jspecify.annotations.NullMarked;
