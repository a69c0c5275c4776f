//! Finds new routes that take all requests of a route of another method.
//!
//! Gateways disagree about who wins if two routes match: the first, the last, or the more specific
//! one. Routes that only overlap are common, such as a new `/orders/search` next to
//! `/orders/{id}`, so they do not count. Neither do those of other packages, which are usually
//! served elsewhere.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet};

use super::route::{Route, has_route, routes};
use crate::lang::protobuf::schema::{ElementId, Pool};
use crate::model::OldNew;

/// How much work all comparisons of routes may take, in bytes of their paths. That is enough for
/// about two thousand new routes next to as many old ones.
const MAX_WORK: usize = 1_000_000_000;

/// What a comparison costs even if the paths are short.
const WORK_PER_COMPARISON: usize = 50;

/// The result of [`shadowed_routes`].
#[derive(Debug, Default)]
pub struct ShadowedRoutes {
    /// One item for each new route that shadows any others. It names the first of them.
    pub shadowings: Vec<Shadowing>,
    /// The methods whose new routes were not compared, because there are too many routes.
    pub unchecked: Vec<ElementId>,
}

/// A new or wider route that matches all requests of an existing one. Both methods are those of the
/// new version.
#[derive(Clone, Debug)]
pub struct Shadowing {
    /// The method with the new route.
    pub method: ElementId,
    /// That route: `GET /v1/orders/{key=**}`.
    pub route: String,
    /// The method that may no longer be reached.
    pub shadowed_method: ElementId,
    /// Its route, as the old version has it.
    pub shadowed_route: String,
    /// A request that both match: `GET /v1/orders/abc/total`.
    pub request: String,
}

/// Finds each new or wider route that matches all requests of an existing route of another method
/// in the same package, and did not before. A route exists if the old version has it, and its
/// method still accepts its requests.
///
/// `methods` are those of the new version that are new or have other options. `old_version_of`
/// answers for any method of the new version.
pub fn shadowed_routes(
    pools: OldNew<&Pool>,
    methods: &[ElementId],
    old_version_of: impl Fn(ElementId) -> Option<ElementId>,
) -> ShadowedRoutes {
    let mut routed = methods.to_vec();
    routed.retain(|id| pools.new.method(*id).is_some_and(has_route));
    if routed.is_empty() {
        return ShadowedRoutes::default();
    }

    let mut search = ShadowSearch::new(pools, &routed, &old_version_of);
    let mut result = ShadowedRoutes::default();
    for method in routed {
        match search.shadowings_by(method, old_version_of(method)) {
            Ok(shadowings) => result.shadowings.extend(shadowings),
            Err(TooManyRoutes) => result.unchecked.push(method),
        }
    }
    result
}

/// The routes of the old version, in the packages that may have new ones.
struct ShadowSearch<'p> {
    pools: OldNew<&'p Pool>,
    /// By the name that the package has in the new version.
    packages: HashMap<&'p str, Vec<ServedRoute>>,
    allowance: WorkAllowance,
}

/// A route of the old version.
struct ServedRoute {
    route: Route,
    old_method: ElementId,
    /// The new version of that method, unless it was removed.
    new_method: Option<ElementId>,
    /// The answer of [`Self::current_method`], which few routes are asked for.
    current_method: OnceCell<Option<ElementId>>,
}

impl ServedRoute {
    /// The new version of its method, if that still accepts all of its requests.
    fn current_method(&self, new_pool: &Pool) -> Option<ElementId> {
        *self.current_method.get_or_init(|| {
            let method = self.new_method?;
            let new_routes = routes_of(new_pool, method);
            if new_routes.iter().any(|new| new.covers(&self.route)) {
                Some(method)
            } else {
                None
            }
        })
    }
}

impl<'p> ShadowSearch<'p> {
    /// Collects the old routes of the packages that the new `methods` are in.
    fn new(
        pools: OldNew<&'p Pool>,
        methods: &[ElementId],
        old_version_of: impl Fn(ElementId) -> Option<ElementId>,
    ) -> Self {
        let wanted_packages: HashSet<&str> = methods
            .iter()
            .map(|id| package_of(pools.new, *id))
            .collect();

        let mut new_by_old = HashMap::default();
        for new_method in pools.new.method_ids() {
            if wanted_packages.contains(package_of(pools.new, new_method))
                && let Some(old_method) = old_version_of(new_method)
            {
                new_by_old.insert(old_method, new_method);
            }
        }

        let mut packages: HashMap<&str, Vec<ServedRoute>> = HashMap::default();
        for old_method in pools.old.method_ids() {
            let new_method = new_by_old.get(&old_method).copied();
            // If a method has moved to another package, its routes count there.
            let package = match new_method {
                Some(new_method) => package_of(pools.new, new_method),
                None => package_of(pools.old, old_method),
            };
            if !wanted_packages.contains(package) {
                continue;
            }
            for route in routes_of(pools.old, old_method) {
                packages.entry(package).or_default().push(ServedRoute {
                    route,
                    old_method,
                    new_method,
                    current_method: OnceCell::new(),
                });
            }
        }

        Self {
            pools,
            packages,
            allowance: WorkAllowance { left: MAX_WORK },
        }
    }

    /// Returns a shadowing for each new route of a `method` that takes all requests of another
    /// method's route in its package. `old_method` is the old version of `method`, if it has one.
    fn shadowings_by(
        &mut self,
        method: ElementId,
        old_method: Option<ElementId>,
    ) -> Result<Vec<Shadowing>, TooManyRoutes> {
        let pools = self.pools;
        let Some(served) = self.packages.get(package_of(pools.new, method)) else {
            return Ok(Vec::new());
        };
        let earlier_routes = match old_method {
            Some(old_method) => routes_of(pools.old, old_method),
            None => Vec::new(),
        };

        let mut shadowings = Vec::new();
        for route in routes_of(pools.new, method) {
            let is_new_or_wider = !earlier_routes.iter().any(|earlier| earlier.covers(&route));
            if !is_new_or_wider {
                continue;
            }
            let covered = self.allowance.covered_by(&route, served)?;
            if is_inherited(pools, method, &route, &covered) {
                continue;
            }

            for other in covered {
                // A method does not shadow itself, and what it has shadowed before is no change.
                if has_same_name(pools, other.old_method, method)
                    || self.allowance.any_covers(&earlier_routes, &other.route)?
                {
                    continue;
                }
                let Some(shadowed_method) = other.current_method(pools.new) else {
                    continue;
                };
                shadowings.push(Shadowing {
                    method,
                    route: route.to_string(),
                    shadowed_method,
                    shadowed_route: other.route.to_string(),
                    request: other.route.request(other.route.path.example()),
                });
                break;
            }
        }
        Ok(shadowings)
    }
}

/// Whether a route is only new to its method, and not to the package: the file was copied, the
/// method was renamed, or another one gave the route up. `covered` are the old routes that it
/// covers.
fn is_inherited(
    pools: OldNew<&Pool>,
    method: ElementId,
    route: &Route,
    covered: &[&ServedRoute],
) -> bool {
    let mut equal_routes = covered.iter().filter(|other| other.route.covers(route));
    equal_routes.any(|other| {
        has_same_name(pools, other.old_method, method) || other.current_method(pools.new).is_none()
    })
}

/// Whether two methods have the same full name. Those in copies of a file do.
fn has_same_name(pools: OldNew<&Pool>, old: ElementId, new: ElementId) -> bool {
    pools.old.simple_name(old) == pools.new.simple_name(new)
        && pools.old.full_name(old) == pools.new.full_name(new)
}

fn package_of(pool: &Pool, method: ElementId) -> &str {
    &pool[pool.file(method)].package
}

fn routes_of(pool: &Pool, method: ElementId) -> Vec<Route> {
    pool.method(method).map(routes).unwrap_or_default()
}

/// What is left of [`MAX_WORK`]. Each new route is compared with each old one, which would take
/// quadratic time without a limit.
struct WorkAllowance {
    left: usize,
}

/// The allowance is used up.
struct TooManyRoutes;

impl WorkAllowance {
    /// Returns the old routes all of whose requests a new route matches.
    fn covered_by<'s>(
        &mut self,
        route: &Route,
        served: &'s [ServedRoute],
    ) -> Result<Vec<&'s ServedRoute>, TooManyRoutes> {
        self.spend(route, served.len())?;
        let covered = served.iter().filter(|other| route.covers(&other.route));
        Ok(covered.collect())
    }

    /// Whether one of some routes matches all requests of another.
    fn any_covers(&mut self, routes: &[Route], other: &Route) -> Result<bool, TooManyRoutes> {
        self.spend(other, routes.len())?;
        Ok(routes.iter().any(|route| route.covers(other)))
    }

    /// Pays for comparing a route with a number of others.
    fn spend(&mut self, route: &Route, comparisons: usize) -> Result<(), TooManyRoutes> {
        let work = comparisons.saturating_mul(WORK_PER_COMPARISON + route.path.text().len());
        self.left = self.left.checked_sub(work).ok_or(TooManyRoutes)?;
        Ok(())
    }
}
