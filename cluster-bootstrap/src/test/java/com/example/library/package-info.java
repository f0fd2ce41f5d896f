/** One release of an application whose types change. */
@NullMarked
package com.example.library;

import org.jspecify.annotations.NullMarked;
