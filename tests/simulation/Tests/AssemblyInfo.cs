using Xunit.Sdk;
using Xunit.v3;

// Rounds use a whole processor, which the real servers of the contracts need too.
[assembly: Parallelization(Mode = ParallelMode.None)]
