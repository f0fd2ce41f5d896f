/** Programs that run on a consumer project's class path. Each takes three free ports and prints "sum = 12". */
package io.murmuration.compatibility.consumer.programs;
