using Xunit.Sdk;
using Xunit.v3;

// Two clusters of real openGauss would disturb each other. The stand-in is lighter: test.sh runs two of those at once.
[assembly: Parallelization(Mode = ParallelMode.None)]
