/** One release of an application whose types change. */
@NullMarked
package com.example.lending;

import org.jspecify.annotations.NullMarked;
